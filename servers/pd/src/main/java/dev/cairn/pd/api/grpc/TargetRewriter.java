package dev.cairn.pd.api.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.CombinedChannelDuplexHandler;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;

/// Applies [BinaryKeyTargets] to a connection's requests before Armeria validates them.
///
/// Armeria has no hook for that, and adds its HTTP codec only once it knows the protocol: after the
/// TLS handshake, or from the first bytes. So this handler passes on single bytes until the codec
/// is there, attaches to it, and removes itself.
final class TargetRewriter extends ChannelInboundHandlerAdapter {
  private TargetRewriter() {}

  /// Adds the handler where it sees the decrypted bytes before the codec will.
  static void install(ChannelPipeline pipeline, boolean usesTls) {
    if (usesTls) {
      pipeline.addLast(new TargetRewriter());
    } else {
      pipeline.addFirst(new TargetRewriter());
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    var pipeline = context.pipeline();
    boolean isAttached = attach(pipeline);
    while (!isAttached && message instanceof ByteBuf bytes && bytes.isReadable()) {
      context.fireChannelRead(bytes.readBytes(1));
      isAttached = attach(pipeline);
    }
    if (isAttached) {
      pipeline.remove(this);
    }
    context.fireChannelRead(message);
  }

  private static boolean attach(ChannelPipeline pipeline) {
    var http1Codec = pipeline.context(CombinedChannelDuplexHandler.class);
    if (http1Codec == null) {
      return attachToHttp2(pipeline);
    }
    pipeline.addAfter(http1Codec.name(), null, new Http1Rewriter());
    return true;
  }

  private static boolean attachToHttp2(ChannelPipeline pipeline) {
    var codec = pipeline.get(Http2ConnectionHandler.class);
    if (codec == null) {
      return false;
    }
    codec.decoder().frameListener(new Http2Rewriter(codec.decoder().frameListener()));
    return true;
  }

  private static final class Http1Rewriter extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof HttpRequest request) {
        request.setUri(BinaryKeyTargets.toHex(request.uri()));
      }
      context.fireChannelRead(message);
      // The request may have upgraded the connection.
      if (!context.isRemoved() && attachToHttp2(context.pipeline())) {
        context.pipeline().remove(this);
      }
    }
  }

  private static final class Http2Rewriter extends Http2FrameListenerDecorator {
    Http2Rewriter(Http2FrameListener listener) {
      super(listener);
    }

    /// Netty's connection decoder reports all headers through this overload.
    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int stream,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean isLast)
        throws Http2Exception {
      var target = headers.path();
      if (target != null) {
        headers.path(BinaryKeyTargets.toHex(target.toString()));
      }
      super.onHeadersRead(context, stream, headers, dependency, weight, exclusive, padding, isLast);
    }
  }
}
