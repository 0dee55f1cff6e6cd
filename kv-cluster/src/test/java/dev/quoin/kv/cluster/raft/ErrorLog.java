package dev.quoin.kv.cluster.raft;

import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * The SLF4J provider of this module's tests, which logs only errors. MicroRaft logs an exception in
 * a message handler, including a failed assertion, and continues. This is the only way for a test
 * to see it.
 */
public final class ErrorLog implements SLF4JServiceProvider {
  private static final System.Logger LOG = System.getLogger("io.microraft");
  private static final ThreadLocal<BiConsumer<String, Throwable>> LISTENER = new ThreadLocal<>();

  /** Passes the exceptions that the calling thread logs to a listener, and prints nothing. */
  static void onException(BiConsumer<String, Throwable> listener) {
    LISTENER.set(listener);
  }

  static void reset() {
    LISTENER.remove();
  }

  @Override
  public ILoggerFactory getLoggerFactory() {
    return name -> new ErrorLogger();
  }

  @Override
  public IMarkerFactory getMarkerFactory() {
    return new BasicMarkerFactory();
  }

  @Override
  public MDCAdapter getMDCAdapter() {
    return new NOPMDCAdapter();
  }

  @Override
  public String getRequestedApiVersion() {
    return "2.0";
  }

  @Override
  public void initialize() {}

  private static final class ErrorLogger extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;

    @Override
    protected void handleNormalizedLoggingCall(
        Level level,
        @Nullable Marker marker,
        String pattern,
        Object @Nullable [] arguments,
        @Nullable Throwable cause) {
      String message = MessageFormatter.basicArrayFormat(pattern, arguments);
      BiConsumer<String, Throwable> listener = LISTENER.get();
      if (listener == null) {
        LOG.log(System.Logger.Level.ERROR, message, cause);
      } else if (cause != null) {
        listener.accept(message, cause);
      }
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
      return null;
    }

    @Override
    public boolean isTraceEnabled() {
      return false;
    }

    @Override
    public boolean isDebugEnabled() {
      return false;
    }

    @Override
    public boolean isInfoEnabled() {
      return false;
    }

    @Override
    public boolean isWarnEnabled() {
      return false;
    }

    @Override
    public boolean isErrorEnabled() {
      return true;
    }
  }
}
