package dev.cairn.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.replicated.TimeDetails;
import dev.cairn.server.trace.CompletedRequest;
import dev.cairn.server.trace.SlowLog;
import java.time.Duration;
import kvproto.kvrpcpb.RawPutRequest;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class SlowLogLineTest {
  private static final String CLIENT = "a shop";

  private static ILoggingEvent logSlowPut() {
    var put = RawPutRequest.newBuilder().setKey(ByteString.copyFromUtf8("order/1")).build();
    var stages = new TimeDetails(SystemEnv.create().clock());
    var request =
        new CompletedRequest(
            "raw_put", CLIENT, put, put.getContext(), stages, stages.arrived() + 1);
    var logger = (Logger) LoggerFactory.getLogger(SlowLog.class);
    var events = new ListAppender<ILoggingEvent>();
    events.start();
    logger.addAppender(events);
    logger.setLevel(Level.WARN);
    try {
      new SlowLog(() -> Duration.ofNanos(1)).onCompleted(request);
    } finally {
      logger.setLevel(null);
      logger.detachAppender(events);
    }
    // A store of another test may log meanwhile.
    return events.list.stream()
        .filter(
            event -> event.getKeyValuePairs().stream().anyMatch(pair -> CLIENT.equals(pair.value)))
        .findAny()
        .orElseThrow();
  }

  private static String format(ILoggingEvent event, boolean redacts) {
    var context = new LoggerContext();
    context.putProperty(LineLayout.REDACTS, Boolean.toString(redacts));
    var layout = new LineLayout();
    layout.setContext(context);
    layout.start();
    return layout.doLayout(event);
  }

  @Test
  void itNamesTheClientAndTheKeyUnlessKeysAreRedacted() {
    var event = logSlowPut();

    assertThat(format(event, false)).endsWith(" client=\"a shop\" key=order/1\n");
    assertThat(format(event, true)).endsWith(" client=\"a shop\" key=?\n");
  }
}
