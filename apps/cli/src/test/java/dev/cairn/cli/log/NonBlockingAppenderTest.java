package dev.cairn.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class NonBlockingAppenderTest {
  @Test
  void aHungLogFileDropsLinesAndSaysSoInsteadOfBlocking() throws InterruptedException {
    var disk = new CompletableFuture<Boolean>();
    var written = new LinkedBlockingQueue<String>();
    var file =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            written.add(event.getMessage());
            disk.join();
          }
        };
    file.start();
    var layout = new LineLayout();
    layout.setContext(new LoggerContext());
    var appender = new NonBlockingAppender(layout, file);
    appender.start();
    var event = new LoggingEvent();
    event.setMessage("hello");

    appender.doAppend(event);
    assertThat(written.poll(1, TimeUnit.MINUTES)).endsWith("hello\n");
    for (int i = 0; i < NonBlockingAppender.QUEUE_LINES_MAX + 7; i++) {
      appender.doAppend(event);
    }
    disk.complete(true);
    assertThat(written.poll(1, TimeUnit.MINUTES)).contains(" 7 log lines were dropped");
    appender.stop();
  }
}
