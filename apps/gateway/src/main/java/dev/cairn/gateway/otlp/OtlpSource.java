package dev.cairn.gateway.otlp;

import com.google.common.base.Throwables;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.source.Intake;
import dev.cairn.net.http.HttpPort;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The port for OpenTelemetry metrics, which responds to an export after its write.
///
/// The first bytes of a connection tell HTTP/2 from HTTP/1, and the content type of a request tells
/// gRPC from OTLP/HTTP. A gRPC server could not share the port, since with TLS many HTTP exporters
/// use HTTP/2 as well.
public final class OtlpSource implements AutoCloseable {
  public static final String NAME = "otlp";

  private static final String SETTING = "otlp.addr";

  /// Beyond this, a new connection displaces the one that was used least recently.
  private static final int CONNECTIONS_MAX = 2_000;

  private static final int STREAMS_PER_CONNECTION_MAX = 8;
  private static final int IDLE_MINUTES_MAX = 10;
  private static final int CLOSE_MILLIS_MAX = 2_000;

  /// "PRI ", with which HTTP/2 begins.
  private static final int HTTP2_START = 0x50524920;

  private final Exports exports;
  private final EventLoops eventLoops;
  private final ChannelGroup channels;
  private final HttpPort port;

  /// Opens the port. The caller keeps ownership of `tls`.
  public OtlpSource(GatewayConfig.Otlp config, Tls tls, Intake intake, Loops loops) {
    var address = HostPort.parse(config.addr(), SETTING);
    var sslContext = tls.isOn() ? tls.forServer() : null;
    exports = new Exports(config, intake, loops);
    eventLoops = EventLoops.open("otlp-io", 1);
    channels = new DefaultChannelGroup(eventLoops.group().next(), true);
    var failure = "cannot listen on " + SETTING + " " + address;
    try {
      port =
          new HttpPort(
              SETTING,
              new InetSocketAddress(address.host(), address.port()),
              eventLoops,
              CONNECTIONS_MAX,
              (connection, touch) -> {
                channels.add(connection);
                var pipeline = connection.pipeline();
                pipeline.addLast(new ReadTimeoutHandler(IDLE_MINUTES_MAX, TimeUnit.MINUTES));
                if (sslContext != null) {
                  tls.connections().watch(connection);
                  pipeline.addLast(sslContext.newHandler(connection.alloc()));
                }
                pipeline.addLast(new VersionDetector(touch), new FailureHandler());
              },
              failure);
    } catch (CairnException e) {
      exports.close();
      eventLoops.close();
      throw new CairnException(ErrorCode.ADDRESS_IN_USE, failure + ": " + e.getCause(), e);
    }
  }

  /// Replaces itself with the handlers for the connection's version of HTTP.
  private final class VersionDetector extends ByteToMessageDecoder {
    private final Runnable touch;

    VersionDetector(Runnable touch) {
      this.touch = touch;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> output) {
      if (input.readableBytes() < Integer.BYTES) {
        return;
      }
      var pipeline = context.pipeline();
      pipeline.remove(FailureHandler.class);
      if (input.getInt(input.readerIndex()) == HTTP2_START) {
        pipeline.addLast(
            Http2FrameCodecBuilder.forServer()
                .initialSettings(
                    Http2Settings.defaultSettings()
                        .maxConcurrentStreams(STREAMS_PER_CONNECTION_MAX))
                .gracefulShutdownTimeoutMillis(CLOSE_MILLIS_MAX / 2)
                .build(),
            new Http2MultiplexHandler(
                HttpPort.initializer(stream ->
                    stream
                        .pipeline()
                        .addLast(
                            new Http2StreamFrameToHttpObjectCodec(true),
                            new ExportHandler(exports, true, touch)))),
            new FailureHandler());
      } else {
        pipeline.addLast(
            new HttpServerCodec(),
            new HttpServerKeepAliveHandler(),
            new ExportHandler(exports, false, touch));
      }
      pipeline.remove(this);
    }
  }

  private final class FailureHandler extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      closeAfter(failure, context, exports);
    }
  }

  /// Closes a failed connection or stream, and counts it unless the client has merely gone.
  static void closeAfter(Throwable failure, ChannelHandlerContext context, Exports exports) {
    if (!(failure instanceof IOException || failure instanceof ReadTimeoutException)) {
      var cause = Throwables.getRootCause(failure);
      var _ =
          exports.invalid(
              cause instanceof NotSslRecordException
                  ? "a client does not use TLS, which otlp.tls requires"
                  : "a connection has failed: " + cause);
    }
    var _ = context.close();
  }

  /// Refuses further exports, with a status that exporters retry.
  public void stopIntake() {
    exports.stopIntake();
  }

  /// Sends the responses to the exports that have been written, and closes the port.
  @Override
  public void close() {
    exports.close();
    port.stopListening();
    // On the event loop, this comes after those responses.
    channels.close().awaitUninterruptibly(CLOSE_MILLIS_MAX);
    port.close();
    eventLoops.close();
  }
}
