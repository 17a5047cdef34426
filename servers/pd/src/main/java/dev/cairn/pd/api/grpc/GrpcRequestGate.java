package dev.cairn.pd.api.grpc;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.grpc.protocol.GrpcHeaderNames;
import com.linecorp.armeria.common.stream.StreamDecoderInput;
import com.linecorp.armeria.common.stream.StreamDecoderOutput;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.Codec;
import io.grpc.Decompressor;
import io.grpc.DecompressorRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import java.io.IOException;
import java.util.Objects;

/// Checks each message of a gRPC call before Armeria decodes it: its length as soon as the prefix
/// arrives, and its decompressed and decoded size once it is complete.
///
/// ```
/// frame = compressed(1) length(4) message
/// ```
///
/// A single request holds its memory until the call ends, as it may wait in a queue. A message of a
/// stream holds it until it is passed on.
final class GrpcRequestGate extends RequestGate {
  private static final int PREFIX_BYTES = 5;

  private final ServiceRequestContext context;
  private final MethodDescriptor<?, ?> method;
  private final RequestQuota quota;
  private final Decompressor decompressor;

  /// The size of the frame that is arriving, or 0 before its prefix.
  private int frameBytes;

  private boolean hasPassedOne;

  GrpcRequestGate(
      ServiceRequestContext context, RequestQuota quota, MethodDescriptor<?, ?> method) {
    super(context, quota);
    this.context = context;
    this.method = method;
    this.quota = quota;
    var encoding = context.request().headers().get(GrpcHeaderNames.GRPC_ENCODING, "identity");
    this.decompressor =
        Objects.requireNonNullElse(
            DecompressorRegistry.getDefaultInstance().lookupDecompressor(encoding),
            Codec.Identity.NONE);
  }

  @Override
  public void process(StreamDecoderInput in, StreamDecoderOutput<HttpData> out) {
    while (in.readableBytes() >= Math.max(frameBytes, PREFIX_BYTES)) {
      if (frameBytes == 0) {
        admitPrefix(in);
      } else {
        var frame = in.readBytes(frameBytes);
        frameBytes = 0;
        pass(frame, out);
      }
    }
  }

  private void admitPrefix(StreamDecoderInput in) {
    if (hasPassedOne && method.getType().clientSendsOneMessage()) {
      throw Status.INTERNAL
          .withDescription(method.getFullMethodName() + " takes only one request")
          .asRuntimeException();
    }
    long length = 0;
    for (int i = 1; i < PREFIX_BYTES; i++) {
      length = (length << Byte.SIZE) | Byte.toUnsignedInt(in.getByte(i));
    }
    quota.limit().checkSize(method.getFullMethodName(), length);
    if (length > RequestQuota.UNCOUNTED_BYTES_MAX) {
      reserve(length);
    }
    frameBytes = PREFIX_BYTES + (int) length;
  }

  private void pass(ByteBuf frame, StreamDecoderOutput<HttpData> out) {
    try {
      boolean isCompressed = (frame.getByte(frame.readerIndex()) & 1) != 0;
      int length = frame.readableBytes() - PREFIX_BYTES;
      if (isCompressed || length > RequestQuota.UNCOUNTED_BYTES_MAX) {
        long heapBytes =
            measure(frame.slice(frame.readerIndex() + PREFIX_BYTES, length), isCompressed);
        if (heapBytes > RequestQuota.UNCOUNTED_BYTES_MAX) {
          reserve(heapBytes);
        }
        onArrived();
      }
      hasPassedOne = true;
      out.add(HttpData.wrap(frame.retain()));
      if (!method.getType().clientSendsOneMessage()) {
        release();
      }
    } finally {
      frame.release();
    }
  }

  private long measure(ByteBuf message, boolean isCompressed) {
    if (!(method.getRequestMarshaller() instanceof MethodDescriptor.PrototypeMarshaller<?> known
        && known.getMessagePrototype() instanceof Message empty)) {
      throw new IllegalStateException(method.getFullMethodName() + " does not take protobuf");
    }
    var bytes = new ByteBufInputStream(message);
    try (var plain = isCompressed ? decompressor.decompress(bytes) : bytes) {
      return quota.limit().measure(method.getFullMethodName(), empty.getDescriptorForType(), plain);
    } catch (IOException e) {
      throw Status.INTERNAL
          .withDescription("cannot decompress the request: " + e.getMessage())
          .withCause(e)
          .asRuntimeException();
    }
  }

  /// When the content of a streaming call fails, Armeria resets the stream without a status. A
  /// cancellation sends the status, and also tells the service.
  @Override
  public void processOnError(Throwable cause) {
    if (cause instanceof StatusRuntimeException
        && method.getType() != MethodDescriptor.MethodType.UNARY) {
      context.cancel(cause);
    }
  }

  @Override
  public void processOnComplete(StreamDecoderInput in, StreamDecoderOutput<HttpData> out) {
    if (in.isReadable()) {
      throw Status.INTERNAL
          .withDescription("the request ends in the middle of a message")
          .asRuntimeException();
    }
  }
}
