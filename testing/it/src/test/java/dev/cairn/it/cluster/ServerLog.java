package dev.cairn.it.cluster;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/// The log file of an [InProcessServer]. It gets the events of the thread that opened it, and of
/// the threads that descend from that one. It lacks those of threads that servers share, such as
/// the ones that answer PD's requests. Thread-safe.
final class ServerLog implements AutoCloseable {
  private static final InheritableThreadLocal<ServerLog> CURRENT = new InheritableThreadLocal<>();

  private static boolean isInstalled;

  /// Must be called before a server's threads start: while one thread initializes SLF4J, the others
  /// get a substitute for Logback.
  static synchronized void install() {
    if (isInstalled) {
      return;
    }
    isInstalled = true;
    var context = (LoggerContext) LoggerFactory.getILoggerFactory();
    var cairn = context.getLogger("dev.cairn");
    cairn.setLevel(Level.INFO);
    cairn.setAdditive(false);
    cairn.addAppender(new Router(context));
  }

  private final Path file;
  private boolean isClosed;

  private ServerLog(Path file) {
    this.file = file;
  }

  static ServerLog openForThisThread(Path file) {
    var log = new ServerLog(file);
    CURRENT.set(log);
    return log;
  }

  /// Returns false if the log is closed.
  synchronized boolean append(String text) {
    try {
      if (!isClosed) {
        Files.writeString(file, text, CREATE, APPEND);
      }
      return !isClosed;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
  }

  /// Of the events that belong to no running server, it passes errors on to the test's own log.
  private static final class Router extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private final PatternLayout layout = new PatternLayout();
    private final Logger root;

    Router(LoggerContext context) {
      root = context.getLogger(Logger.ROOT_LOGGER_NAME);
      layout.setContext(context);
      layout.setPattern("[%d] [%level] [%thread] %msg %kvp{NONE}%n");
      layout.start();
      setContext(context);
      start();
    }

    @Override
    protected void append(ILoggingEvent event) {
      var log = CURRENT.get();
      boolean isWritten = log != null && log.append(layout.doLayout(event));
      if (!isWritten && event.getLevel().isGreaterOrEqual(Level.ERROR)) {
        root.callAppenders(event);
      }
    }
  }
}
