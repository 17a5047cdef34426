package dev.cairn.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ascii;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.cairn.it.cluster.Http;
import io.grpc.Status;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import kvproto.kvrpcpb.KeyError;
import org.jspecify.annotations.Nullable;

/// What a server has said to one call. It keeps only the last response.
final class Outcome {
  private static final int TEXT_LENGTH_MAX = 400;
  private static final Set<String> ERROR_FIELDS =
      Set.of("error", "errors", "region_error", "key_error", "other_error");

  /// The fields in which a response may have further errors.
  private static final Set<String> NESTING_FIELDS =
      Set.of("header", "pairs", "kvs", "responses", "events");

  /// A refusal that names a limit as its cause. Any other error means that the request was invalid,
  /// and so has cost nothing.
  private static final Pattern LIMIT =
      Pattern.compile(
          "(?i)too.(large|many)|exceed|limit|larger than|more (data )?than|at most|up to|memory|its share|congested");

  /// The codes of a call that has broken off.
  private static final Set<Status.Code> BROKEN =
      Set.of(
          Status.Code.INTERNAL,
          Status.Code.UNKNOWN,
          Status.Code.CANCELLED,
          Status.Code.DEADLINE_EXCEEDED,
          Status.Code.UNIMPLEMENTED);

  private long bytes;
  private @Nullable Message last;
  private String error = "";
  private boolean isBroken;

  static Outcome of(Http.Response response) {
    var outcome = new Outcome();
    outcome.bytes = response.body().length();
    if (response.status() == 0 || response.status() >= 400) {
      outcome.noteError(response.status() + " " + response.body());
      outcome.isBroken = response.status() == 0 || response.body().startsWith("Status: 5");
    }
    return outcome;
  }

  synchronized void add(Message response) {
    bytes += response.getSerializedSize();
    last = response;
    findError(response);
  }

  private void findError(Message message) {
    boolean isEnvelope = message.getDescriptorForType().getName().equals("Response");
    message
        .getAllFields()
        .forEach((field, value) -> {
          var first = value instanceof List<?> list ? list.getFirst() : value;
          if (ERROR_FIELDS.contains(field.getName())) {
            if (!(first instanceof KeyError key && key.hasLocked())) {
              noteError(first instanceof Message inner ? shortText(inner) : first.toString());
            }
          } else if (first instanceof Message inner
              && (isEnvelope || NESTING_FIELDS.contains(field.getName()))) {
            findError(inner);
          }
        });
  }

  private static String shortText(Message message) {
    return TextFormat.printer().emittingSingleLine(true).printToString(message);
  }

  private void noteError(String text) {
    if (error.isEmpty()) {
      error = Ascii.truncate(text.strip(), TEXT_LENGTH_MAX, "...");
    }
  }

  synchronized void end(Status status) {
    if (!status.isOk()) {
      error = "";
      noteError(status.getCode() + " " + status.getDescription());
      isBroken =
          BROKEN.contains(status.getCode())
              || status.getDescription() == null
              || status.getCause() != null;
    }
  }

  synchronized <T> T last(Class<T> type) {
    assertAnswer();
    return type.cast(Objects.requireNonNull(last, "no response"));
  }

  synchronized String error() {
    return error;
  }

  /// Locked keys count as an answer.
  synchronized void assertAnswer() {
    assertThat(error).as("the error").isEmpty();
  }

  synchronized void assertAnswerOrLimit() {
    assertAnswerOrRefusal();
    if (!error.isEmpty()) {
      assertThat(error).as("a refusal that names a limit").containsPattern(LIMIT);
    }
  }

  synchronized void assertAnswerOrRefusal() {
    assertThat(isBroken).as("the call broke off: %s", error).isFalse();
  }

  @Override
  public synchronized String toString() {
    return bytes + " bytes " + error;
  }
}
