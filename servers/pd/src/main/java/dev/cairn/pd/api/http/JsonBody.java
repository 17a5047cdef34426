package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.ObjectWriter;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.api.admission.ResponseQuota;
import dev.cairn.pd.api.admission.ResponseRefusedException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/// The body of a JSON response. Each part is charged to the [ResponseQuota] before it is stored.
/// Not thread-safe.
final class JsonBody extends OutputStream {
  private final ResponseQuota.Reservation reservation;
  private final List<HttpObject> parts = new ArrayList<>();
  private long bytes;

  private JsonBody(ResponseQuota.Reservation reservation) {
    this.reservation = reservation;
  }

  /// A response of `value` and then `ending`. If it does not fit, it is a response that fails with
  /// [ResponseRefusedException], which the port turns into an error status.
  static HttpResponse respond(
      ServiceRequestContext context,
      HttpStatus status,
      ObjectWriter writer,
      Object value,
      String ending) {
    var body = new JsonBody(ResponseQuota.of(context));
    try {
      writer.writeValue(body, value);
      ending.chars().forEach(body::write);
    } catch (IOException | ResponseRefusedException e) {
      body.reservation.release();
      // Jackson wraps some exceptions.
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof ResponseRefusedException) {
          return HttpResponse.ofFailure(cause);
        }
      }
      throw new CairnException(ErrorCode.BUG, "cannot serialize the response as JSON", e);
    }
    body.parts.addFirst(
        ResponseHeaders.builder(status)
            .contentType(MediaType.JSON_UTF_8)
            .contentLength(body.bytes)
            .build());
    return HttpResponse.of(body.parts.toArray(HttpObject[]::new));
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] source, int offset, int length) {
    reservation.growTo(bytes + length);
    bytes += length;
    parts.add(HttpData.copyOf(source, offset, length));
  }
}
