package dev.quoin.kv.bench.ycsb;

import java.util.Properties;
import site.ycsb.Client;
import site.ycsb.DB;
import site.ycsb.DBException;

/**
 * Runs YCSB's client on a store that is already open. The client's clock would otherwise include
 * the opening and closing, which take longer for some stores than for others. YCSB's threads share
 * a binding's store, and the last to finish closes it, so one more instance keeps it open.
 */
final class YcsbMain {
  private YcsbMain() {}

  /** Takes the client's arguments, all of the form {@code -p NAME=VALUE}. */
  public static void main(String[] arguments) throws ReflectiveOperationException, DBException {
    Properties properties = new Properties();
    for (int i = 1; i < arguments.length; i += 2) {
      String[] property = arguments[i].split("=", 2);
      properties.setProperty(property[0], property[1]);
    }
    DB holder =
        Class.forName(properties.getProperty("db"))
            .asSubclass(DB.class)
            .getConstructor()
            .newInstance();
    holder.setProperties(properties);
    holder.init();
    // The client ends with System.exit.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> close(holder)));
    Client.main(arguments);
  }

  @SuppressWarnings("CatchAndPrintStackTrace") // The parent reports it from the log.
  private static void close(DB holder) {
    try {
      holder.cleanup();
    } catch (DBException | RuntimeException e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }
}
