package dev.cairn.rpc.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two HTTP/2 codecs exchange their output in turns, so each turn is one round trip.
final class FlowWindowsTest {
  private static final int MIB = 1 << 20;

  @Test
  void aLargeMessageTakesOneRoundTripOnceTheWindowHasGrown() throws Http2Exception {
    try (var fixed = new Link(new FlowWindows(0));
        var tuned = new Link(new FlowWindows(64L * MIB))) {
      assertThat(fixed.roundTrips(4 * MIB + 100)).isGreaterThanOrEqualTo(5);
      assertThat(tuned.roundTrips(4 * MIB + 100)).isLessThanOrEqualTo(3);
      var _ = tuned.roundTrips(4 * MIB + 100);
      for (int i = 0; i < 8; i++) {
        assertThat(tuned.roundTrips(4 * MIB + 100)).isEqualTo(1);
      }
    }
  }

  @Test
  void aLinkWithLittleInFlightKeepsItsWindow() throws Http2Exception {
    try (var link = new Link(new FlowWindows(64L * MIB))) {
      for (int i = 0; i < 100; i++) {
        assertThat(link.roundTrips(100_000)).isEqualTo(1);
      }
      assertThat(link.window()).isEqualTo(MIB);
    }
  }

  @Test
  void connectionsShareTheBudgetAndReturnWhatTheyDoNotUse() throws Http2Exception {
    var budget = new FlowWindows(8L * MIB);
    try (var first = new Link(budget);
        var second = new Link(budget)) {
      var _ = first.roundTrips(16 * MIB) + second.roundTrips(4 * MIB);
      assertThat(List.of(first.window(), second.window())).containsExactly(9 * MIB, MIB);
      first.review();
      var _ = second.roundTrips(16 * MIB);
      assertThat(List.of(first.window(), second.window())).containsExactly(5 * MIB, 5 * MIB);
      first.review();
      var _ = second.roundTrips(16 * MIB);
      assertThat(List.of(first.window(), second.window())).containsExactly(MIB, 9 * MIB);
    }
    assertThat(budget.isScarce()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 14, 16})
  void aStreamContinuesAfterItsWindowHasShrunk(int mebibytes) throws Http2Exception {
    try (var link = new Link(new FlowWindows(8L * MIB))) {
      var _ = link.roundTrips(mebibytes * MIB);
      link.review();
      link.review();
      assertThat(link.window()).isEqualTo(MIB);
      assertThat(link.roundTrips(1_000)).isLessThanOrEqualTo(2);
    }
  }

  @Test
  void streamsThatAreNotReadDoNotEachFillTheWindow() throws Http2Exception {
    try (var link = new Link(new FlowWindows(7L * MIB))) {
      var _ = link.roundTrips(16 * MIB);
      assertThat(link.window()).isEqualTo(8 * MIB);
      int streams = 10;
      for (int i = 0; i < streams; i++) {
        link.sendUnread(8 * MIB);
      }
      assertThat(link.unreadBytes).isBetween(8 * MIB, (2 * 8 + streams) * MIB);
      link.resetUnreadStreams();
      var _ = link.roundTrips(4 * MIB);
      assertThat(link.window()).isEqualTo(8 * MIB);
    }
  }

  /// One connection with one long stream. As in gRPC, unread data holds only its stream's window.
  private static final class Link extends Http2FrameAdapter implements AutoCloseable {
    private static final int STREAM = 3;

    private final Http2ConnectionHandler sending =
        new Http2ConnectionHandlerBuilder()
            .server(false)
            .gracefulShutdownTimeoutMillis(0)
            .frameListener(new Http2FrameAdapter())
            .build();
    private final Http2ConnectionHandler receiving =
        new Http2ConnectionHandlerBuilder()
            .connection(serverConnection())
            .gracefulShutdownTimeoutMillis(0)
            .initialSettings(new Http2Settings().initialWindowSize(MIB))
            .frameListener(this)
            .build();
    private final EmbeddedChannel sender = new EmbeddedChannel(sending);
    private final EmbeddedChannel receiver = new EmbeddedChannel(receiving);
    private final ChannelHandlerContext context = sender.pipeline().context(sending);
    private int missingBytes;
    private int unreadBytes;
    private int lastStream = STREAM;

    private static Http2Connection serverConnection() {
      var connection = new DefaultHttp2Connection(true);
      connection
          .local()
          .flowController(new DefaultHttp2LocalFlowController(connection, 0.5f, true));
      return connection;
    }

    Link(FlowWindows budget) throws Http2Exception {
      receiver.freezeTime();
      budget.tune(receiver);
      receiving
          .decoder()
          .flowController()
          .incrementWindowSize(
              receiving.connection().connectionStream(), MIB - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
      open(STREAM);
    }

    private void open(int stream) {
      var _ =
          sending
              .encoder()
              .writeHeaders(
                  context,
                  stream,
                  new DefaultHttp2Headers().method("POST").scheme("http").path("/"),
                  0,
                  false,
                  context.newPromise());
      exchange();
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext source, int stream, ByteBuf data, int padding, boolean isLast) {
      if (stream != STREAM) {
        unreadBytes += data.readableBytes();
        return 0;
      }
      missingBytes -= data.readableBytes();
      return data.readableBytes() + padding;
    }

    private void write(int stream, int bytes) {
      var data = Unpooled.wrappedBuffer(new byte[bytes]);
      var _ = sending.encoder().writeData(context, stream, data, 0, false, context.newPromise());
    }

    /// Sends on a new stream until that makes no progress.
    void sendUnread(int bytes) {
      lastStream += 2;
      open(lastStream);
      write(lastStream, bytes);
      for (int before = -1; before != unreadBytes; ) {
        before = unreadBytes;
        exchange();
        exchange();
      }
    }

    void resetUnreadStreams() {
      for (int stream = STREAM + 2; stream <= lastStream; stream += 2) {
        var _ =
            sending.resetStream(context, stream, Http2Error.CANCEL.code(), context.newPromise());
      }
      exchange();
    }

    int roundTrips(int bytes) {
      missingBytes = bytes;
      write(STREAM, bytes);
      int count = 0;
      for (; missingBytes > 0; count++) {
        assertThat(count).as("round trips").isLessThan(100);
        exchange();
      }
      exchange();
      return count;
    }

    int window() {
      return sending.encoder().flowController().initialWindowSize();
    }

    void review() {
      receiver.advanceTimeBy(WindowTuner.REVIEW_SECONDS, TimeUnit.SECONDS);
      receiver.runPendingTasks();
      exchange();
    }

    private void exchange() {
      deliver(sender, receiver);
      deliver(receiver, sender);
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
      from.flush();
      from.runPendingTasks();
      for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
        to.writeInbound(bytes);
      }
    }

    @Override
    public void close() {
      for (var channel : List.of(sender, receiver)) {
        channel.unsafe().close(channel.voidPromise());
        channel.finishAndReleaseAll();
      }
    }
  }
}
