package dev.cairn.http.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.Clock;
import dev.cairn.rpc.channel.Deadline;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// One HTTP/1.1 connection with blocking calls, for one virtual thread. An [IOException] means that
/// the caller is gone or has stopped reading.
public final class HttpConnection implements AutoCloseable {
  private static final int IDLE_TIMEOUTS = 12;
  private static final int WRITE_TIMEOUTS = 3;
  private static final int RETRY_AFTER_SECONDS = 1;

  private final Channel channel;
  private final Clock clock;
  private final Duration timeout;
  private final InboundParts parts;
  private volatile boolean hasReceived;
  private boolean isBodyRead;
  private boolean isHttp10;
  private boolean hasBegunEvents;
  private boolean keepsAlive = true;

  /// Adds the handlers of HTTP to the channel.
  ///
  /// @param timeout how long the headers, and then the body, may take to arrive
  public HttpConnection(Channel channel, Clock clock, Duration timeout) {
    this.channel = channel;
    this.clock = clock;
    this.timeout = timeout;
    this.parts = new InboundParts(channel);
    var detector =
        new SimpleChannelInboundHandler<ByteBuf>(false) {
          @Override
          protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            hasReceived = true;
            context.fireChannelRead(bytes);
          }
        };
    channel.pipeline().addLast(detector, new HttpServerCodec(), parts);
  }

  /// Whether another request can follow.
  public boolean keepsAlive() {
    return keepsAlive;
  }

  /// Makes the next response the last.
  public void closeAfterResponse() {
    keepsAlive = false;
  }

  /// Null without TLS.
  public @Nullable SSLSession session() {
    var tls = channel.pipeline().get(SslHandler.class);
    return tls == null ? null : tls.engine().getSession();
  }

  /// Waits for the headers of the next request.
  public HttpRequest readHead() throws IOException, InterruptedException {
    isBodyRead = false;
    for (int waits = 0; waits < IDLE_TIMEOUTS || hasReceived; waits++) {
      boolean hasBegun = hasReceived;
      if (parts.next(timeout) instanceof InboundParts.Head(var request)) {
        isHttp10 = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        keepsAlive = HttpUtil.isKeepAlive(request) && !isHttp10;
        return request;
      }
      if (hasBegun) {
        throw tooSlow("headers");
      }
    }
    throw new EOFException("the connection is idle");
  }

  public byte[] readBody(HttpRequest request, RequestMemory memory)
      throws IOException, InterruptedException {
    memory.checkFits(HttpUtil.getContentLength(request, 0L));
    if (HttpUtil.is100ContinueExpected(request)) {
      write(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
    var deadline = Deadline.in(timeout, clock);
    var body = new ByteArrayOutputStream();
    while (!isBodyRead) {
      if (!(parts.next(deadline.remaining())
          instanceof InboundParts.Content(var bytes, var isLast))) {
        throw tooSlow("body");
      }
      memory.reserve(bytes.remaining());
      body.write(bytes.array(), bytes.arrayOffset(), bytes.remaining());
      isBodyRead = isLast;
    }
    hasReceived = false;
    return body.toByteArray();
  }

  private ApiException tooSlow(String part) {
    return ApiError.REQUEST_TIMEOUT.because(
        "the request's " + part + " did not arrive within " + DurationText.of(timeout));
  }

  public void respond(int status, byte[] json) throws IOException, InterruptedException {
    keepsAlive &= isBodyRead;
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), Unpooled.wrappedBuffer(json));
    HttpUtil.setContentLength(response, json.length);
    if (status == ApiError.UNAUTHENTICATED.status()) {
      response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
    } else if (status == ApiError.UNAVAILABLE.status()) {
      response.headers().setInt(HttpHeaderNames.RETRY_AFTER, RETRY_AFTER_SECONDS);
    }
    write(withHeaders(response, "application/json"));
    // Many clients read only after they have sent everything, and a close would reset the
    // connection before that.
    var deadline = Deadline.in(timeout, clock);
    while (!isBodyRead
        && !deadline.expired()
        && parts.next(deadline.remaining()) instanceof InboundParts.Content content) {
      isBodyRead = content.isLast();
    }
  }

  /// Whether the status of an event stream has been sent.
  public boolean hasBegunEvents() {
    return hasBegunEvents;
  }

  private void beginEvents() throws IOException, InterruptedException {
    hasBegunEvents = true;
    keepsAlive = false;
    var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    HttpUtil.setTransferEncodingChunked(response, !isHttp10);
    // Asks nginx to pass each event on at once.
    response.headers().set("x-accel-buffering", "no");
    write(withHeaders(response, "text/event-stream; charset=utf-8"));
  }

  /// Returns when the socket has taken the event. `id` is empty for none. The first event begins a
  /// response, which is the last of this connection.
  public void sendEvent(String type, String id, JsonNode data)
      throws IOException, InterruptedException {
    if (!hasBegunEvents) {
      beginEvents();
    }
    var text = "event: " + type + "\ndata: " + data + (id.isEmpty() ? "" : "\nid: " + id) + "\n\n";
    write(new DefaultHttpContent(Unpooled.wrappedBuffer(text.getBytes(UTF_8))));
  }

  /// Sends the failure as the last event.
  public void endEvents(ApiException failure, String id) throws IOException, InterruptedException {
    sendEvent("error", id, failure.toJson());
    write(LastHttpContent.EMPTY_LAST_CONTENT);
  }

  private HttpResponse withHeaders(HttpResponse response, String type) {
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, type)
        .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
        .set("x-content-type-options", "nosniff");
    HttpUtil.setKeepAlive(response, keepsAlive);
    return response;
  }

  private void write(HttpObject part) throws IOException, InterruptedException {
    var written = channel.writeAndFlush(part);
    if (!written.await(WRITE_TIMEOUTS * timeout.toMillis()) || !written.isSuccess()) {
      throw new IOException("the caller does not read the response", written.cause());
    }
  }

  @Override
  public void close() {
    var _ = channel.close();
  }
}
