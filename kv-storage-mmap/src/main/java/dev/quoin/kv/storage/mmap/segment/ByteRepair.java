package dev.quoin.kv.storage.mmap.segment;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Undoes the change of a single byte, which a CRC32C can locate. Wider damage to {@code n} bytes
 * passes for such a change with a probability of about {@code n / 2^24}, so this is used to
 * identify data, never to return a value.
 */
final class ByteRepair {
  private static final int POLYNOMIAL = 0x82F6_3B78;

  private ByteRepair() {}

  /**
   * Makes the bytes in [from, to) match the checksum at {@code checksumAt}, XORed with {@code
   * salt}, by changing at most one byte of either. Returns false if that is impossible.
   */
  static boolean repair(byte[] bytes, int from, int to, int checksumAt, int salt) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, to - from);
    int computed = (int) crc.getValue() ^ salt;
    int syndrome = computed ^ ByteBuffer.wrap(bytes).getInt(checksumAt);
    for (int mask = 0xFF; mask != 0; mask <<= 8) {
      if ((syndrome & ~mask) == 0) {
        ByteBuffer.wrap(bytes).putInt(checksumAt, computed);
        return true;
      }
    }
    // A CRC is linear, so running its register backwards leads to the byte that was XORed in.
    for (int at = to - 1; at >= from; at--) {
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        syndrome = syndrome < 0 ? ((syndrome ^ POLYNOMIAL) << 1) | 1 : syndrome << 1;
      }
      if (syndrome >>> Byte.SIZE == 0) {
        bytes[at] ^= (byte) syndrome;
        return true;
      }
    }
    return false;
  }
}
