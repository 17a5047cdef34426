package dev.cairn.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import dev.cairn.base.config.LogFileConfig;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.debug.ProcessLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Configures logging for the process. By default only errors are logged, to standard error, which
/// suits the client commands.
public final class LogSetup {
  /// gRPC writes a stack trace to standard error for every failed lookup of a name, which the
  /// failed call reports too. The field keeps the logger, and so its level, from being collected.
  private static final java.util.logging.Logger GRPC_CHANNELS =
      java.util.logging.Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

  private static volatile @Nullable NonBlockingAppender serverLog;

  private LogSetup() {}

  /// Sends a server's log to standard error. `level` is debug, info, warn or error.
  public static void toStandardError(String level) {
    var context = context();
    var appender = new ConsoleAppender<ILoggingEvent>();
    appender.setTarget(ConsoleTarget.SystemErr.getName());
    useNonBlocking(context, appender, level(level), "");
  }

  /// Sends a server's log to `file`, with the default rotation.
  public static void toFile(Path file, String level) {
    var defaults = LogFileConfig.DEFAULT;
    toFile(
        new LogFileConfig(
            file.toString(), defaults.maxSize(), defaults.maxDays(), defaults.maxBackups()),
        level);
  }

  /// Sends a server's log to the file that `config` names.
  public static void toFile(LogFileConfig config, String level) {
    var file = Path.of(config.filename());
    var parsed = level(level);
    var context = context();
    var rotation = new NumberedRotation(config, SystemEnv.create().clock());
    try {
      // Logback would not report a file that it cannot open.
      rotation.prepareFiles();
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "--log-file " + file + " cannot be created: " + failed, failed);
    }
    var appender = new RollingFileAppender<ILoggingEvent>();
    appender.setContext(context);
    appender.setFile(file.toString());
    var trigger = new SizeBasedTriggeringPolicy<ILoggingEvent>();
    trigger.setContext(context);
    trigger.setMaxFileSize(new FileSize(config.maxSize() * FileSize.MB_COEFFICIENT));
    trigger.setCheckIncrement(Duration.buildBySeconds(1));
    trigger.start();
    appender.setRollingPolicy(rotation);
    appender.setTriggeringPolicy(trigger);
    useNonBlocking(context, appender, parsed, config.filename());
  }

  /// Sets the log level and whether user keys are redacted.
  public static void adjust(String level, boolean redacts) {
    var parsed = level(level);
    var context = context();
    context.putProperty(LineLayout.REDACTS, Boolean.toString(redacts));
    context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(parsed);
    limitLibraryLogs(context, parsed);
  }

  /// The current log level, in lower case.
  static String level() {
    return context()
        .getLogger(Logger.ROOT_LOGGER_NAME)
        .getEffectiveLevel()
        .toString()
        .toLowerCase(Locale.ROOT);
  }

  /// Disables logging, for the simulator, whose stores fail a thousand times a second.
  public static void silence() {
    context().getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
  }

  /// Flushes a server's log, waiting a few seconds at most. Call it before exiting.
  public static void flush() {
    var appender = serverLog;
    if (appender != null) {
      appender.flush();
    }
  }

  static void use(
      LoggerContext context, OutputStreamAppender<ILoggingEvent> appender, Level level) {
    start(context, appender, lineLayout(context));
    install(context, appender, level);
  }

  private static void useNonBlocking(
      LoggerContext context,
      OutputStreamAppender<ILoggingEvent> target,
      Level level,
      String filename) {
    var searchable =
        new SearchableLog(
            filename,
            name -> adjust(name, Boolean.parseBoolean(context.getProperty(LineLayout.REDACTS))));
    ProcessLog.install(searchable);
    start(
        context,
        target,
        new LayoutBase<>() {
          @Override
          public String doLayout(ILoggingEvent formatted) {
            searchable.onWritten(formatted.getMessage());
            return formatted.getMessage();
          }
        });
    var appender = new NonBlockingAppender(lineLayout(context), target);
    appender.setContext(context);
    appender.start();
    install(context, appender, level);
    serverLog = appender;
  }

  private static LineLayout lineLayout(LoggerContext context) {
    var layout = new LineLayout();
    layout.setContext(context);
    layout.start();
    return layout;
  }

  private static void start(
      LoggerContext context,
      OutputStreamAppender<ILoggingEvent> appender,
      Layout<ILoggingEvent> layout) {
    var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
    encoder.setContext(context);
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.setLayout(layout);
    encoder.start();
    appender.setContext(context);
    appender.setEncoder(encoder);
    appender.start();
  }

  private static void install(
      LoggerContext context, Appender<ILoggingEvent> appender, Level level) {
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    root.addAppender(appender);
    root.setLevel(level);
    limitLibraryLogs(context, level);
  }

  /// Limits libraries to warnings and errors.
  private static void limitLibraryLogs(LoggerContext context, Level level) {
    var library = level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN;
    for (var name :
        new String[] {"io.grpc", "io.netty", "com.linecorp.armeria", "org.eclipse.milo"}) {
      context.getLogger(name).setLevel(library);
    }
    GRPC_CHANNELS.setLevel(java.util.logging.Level.SEVERE);
  }

  private static Level level(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "debug" -> Level.DEBUG;
      case "info" -> Level.INFO;
      case "warn", "warning" -> Level.WARN;
      case "error", "fatal" -> Level.ERROR;
      default ->
          throw new CairnException(
              ErrorCode.CONFIG_INVALID,
              "log level \"" + name + "\" is not one of debug, info, warn, error");
    };
  }

  private static LoggerContext context() {
    return (LoggerContext) LoggerFactory.getILoggerFactory();
  }
}
