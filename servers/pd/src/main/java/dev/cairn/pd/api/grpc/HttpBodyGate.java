package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.stream.StreamDecoderInput;
import com.linecorp.armeria.common.stream.StreamDecoderOutput;
import com.linecorp.armeria.server.ServiceRequestContext;

/// Checks an HTTP body, by its declared length or else as it grows. It holds its memory until the
/// response. PD never decompresses a body.
final class HttpBodyGate extends RequestGate {
  private final RequestQuota quota;
  private final String route;
  private final long declaredBytes;
  private long receivedBytes;

  HttpBodyGate(ServiceRequestContext context, RequestQuota quota) {
    super(context, quota);
    this.quota = quota;
    this.route = AccessDecorator.route(context);
    this.declaredBytes = context.request().headers().contentLength();
  }

  @Override
  public void process(StreamDecoderInput in, StreamDecoderOutput<HttpData> out) {
    receivedBytes += in.readableBytes();
    long bytes = Math.max(declaredBytes, receivedBytes);
    quota.limit().checkSize(route, bytes);
    if (bytes > RequestQuota.UNCOUNTED_BYTES_MAX) {
      reserve(quota.heapOfBody(bytes));
    }
    out.add(HttpData.wrap(in.readBytes(in.readableBytes())));
  }

  @Override
  public void processOnComplete(StreamDecoderInput in, StreamDecoderOutput<HttpData> out) {
    onArrived();
  }
}
