import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The class loader for javac's plugins in the analysis, which its option {@code -XDprocloader}
 * names. Javac would load Error Prone again for each of the 70 compilations, and the JVM would
 * interpret and compile it as often. These loaders delegate to one that they share.
 */
public final class SharedLoader extends ClassLoader {
  private static final Map<String, ClassLoader> SHARED = new ConcurrentHashMap<>();

  public SharedLoader(URL[] path, ClassLoader parent) {
    super(SHARED.computeIfAbsent(Arrays.toString(path), _ -> new URLClassLoader(path, parent)));
  }
}
