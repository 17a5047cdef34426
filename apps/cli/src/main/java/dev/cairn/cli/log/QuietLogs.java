package dev.cairn.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import ch.qos.logback.core.spi.ContextAwareBase;

/// The initial Logback configuration, found through `META-INF/services`: only errors, to standard
/// error. It is code because parsing XML takes a third of a client command's startup time.
public final class QuietLogs extends ContextAwareBase implements Configurator {
  /// For Logback.
  public QuietLogs() {}

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    var appender = new ConsoleAppender<ILoggingEvent>();
    appender.setTarget(ConsoleTarget.SystemErr.getName());
    LogSetup.use(context, appender, Level.ERROR);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }
}
