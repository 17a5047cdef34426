package dev.cairn.net.recovery;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The paths and bodies of PD's recovery routes. An error response is a JSON string.
public final class RecoveryApi {
  /// GET returns a [RecoveryStatus]. POST takes a [Start] and DELETE cancels; both return one too.
  public static final String RECOVERY = "/pd/api/v1/recovery";

  /// POST takes the [StoreSurvey] of a stopped store and returns a [RecoveryStatus].
  public static final String SURVEY = RECOVERY + "/survey";

  /// POST takes a store's [Poll] and returns a [PollReply].
  public static final String POLL = RECOVERY + "/poll";

  /// DELETE lets GC and replica scheduling run again, and returns a [RecoveryStatus].
  public static final String HOLD = RECOVERY + "/hold";

  /// GET returns a [SavedMetadata].
  public static final String METADATA = "/pd/api/v1/admin/metadata";

  private static final ObjectMapper JSON = mapper();

  private RecoveryApi() {}

  /// Starts a recovery, or amends the one in progress.
  ///
  /// @param file a metadata file in base64; empty for none
  public record Start(RecoveryRequest request, String file) {
    public Start {
      Objects.requireNonNull(request, "request is missing");
      Objects.requireNonNull(file, "file is missing");
    }
  }

  /// A store's question whether PD needs its survey, or the answer to that need.
  public record Poll(long cluster, long store, @Nullable StoreSurvey survey) {}

  /// PD's reply to a [Poll].
  public record PollReply(RecoveryStatus.Phase phase, long cluster, boolean needsSurvey) {}

  /// A metadata file in base64.
  public record SavedMetadata(String file) {}

  private static ObjectMapper mapper() {
    // A later release may add fields.
    var mapper = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    // PD limits the size of a request, and a metadata file is one string.
    mapper
        .getFactory()
        .setStreamReadConstraints(
            StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build());
    return mapper;
  }

  /// Writes what [#encode] returns.
  public static ObjectWriter writer() {
    return JSON.writer();
  }

  /// The JSON form of a message.
  public static String encode(Object message) {
    try {
      return JSON.writeValueAsString(message);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot encode " + message.getClass(), e);
    }
  }

  /// Parses a message. Throws [IllegalArgumentException] if it is malformed.
  public static <T> T decode(String json, Class<T> type) {
    var problem = "not a valid " + type.getSimpleName() + " message: ";
    try {
      T message = JSON.readValue(json, type);
      if (message == null) {
        throw new IllegalArgumentException(problem + "null");
      }
      return message;
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(problem + e.getOriginalMessage(), e);
    }
  }
}
