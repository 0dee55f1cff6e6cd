package dev.quoin.kv.spi.runtime;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;

/**
 * Maps files so that they can be unmapped at once. Java 22 and later have arenas for that. Earlier
 * versions have only {@code Unsafe.invokeCleaner}, for which later ones print a warning. If neither
 * is accessible, the garbage collector releases the mapping.
 */
final class SystemRegions {
  private static final int FIRST_VERSION_WITH_ARENAS = 22;

  private SystemRegions() {}

  static MappedRegion map(FileChannel channel, MapMode mode, int size) throws IOException {
    try {
      return Runtime.version().feature() >= FIRST_VERSION_WITH_ARENAS
          ? inArena(channel, mode, size)
          : withCleaner(channel, mode, size);
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      return region(channel.map(mode, 0, size), () -> {});
    }
  }

  private static MappedRegion inArena(FileChannel channel, MapMode mode, int size)
      throws ReflectiveOperationException {
    Class<?> arenaType = Class.forName("java.lang.foreign.Arena");
    Method map =
        FileChannel.class.getMethod("map", MapMode.class, long.class, long.class, arenaType);
    Method asByteBuffer = map.getReturnType().getMethod("asByteBuffer");
    Method close = arenaType.getMethod("close");
    Object arena = arenaType.getMethod("ofShared").invoke(null);
    Object segment = map.invoke(channel, mode, 0L, (long) size, arena);
    return region((ByteBuffer) asByteBuffer.invoke(segment), () -> unmap(close, arena));
  }

  private static MappedRegion withCleaner(FileChannel channel, MapMode mode, int size)
      throws ReflectiveOperationException, IOException {
    Class<?> unsafeType = Class.forName("sun.misc.Unsafe");
    Method invokeCleaner = unsafeType.getMethod("invokeCleaner", ByteBuffer.class);
    Field instance = unsafeType.getDeclaredField("theUnsafe");
    instance.trySetAccessible();
    Object unsafe = instance.get(null);
    ByteBuffer buffer = channel.map(mode, 0, size);
    return region(buffer, () -> unmap(invokeCleaner, unsafe, buffer));
  }

  private static MappedRegion region(ByteBuffer buffer, Runnable unmap) {
    return new MappedRegion(
        buffer.asReadOnlyBuffer(), buffer.isReadOnly() ? null : new SystemMap(buffer), unmap);
  }

  private static void unmap(Method method, Object target, Object... arguments) {
    try {
      method.invoke(target, arguments);
    } catch (IllegalAccessException | InvocationTargetException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw new IllegalStateException("cannot release a memory mapping", e);
    }
  }
}
