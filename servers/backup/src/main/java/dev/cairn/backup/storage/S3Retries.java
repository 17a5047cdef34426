package dev.cairn.backup.storage;

import com.google.common.base.Throwables;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.Env;
import dev.cairn.rpc.channel.Backoff;
import dev.cairn.rpc.channel.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;

/// Repeats the requests of one storage during an outage, as its [OutageWait] says. The SDK's own
/// retries cover only a few seconds. Thread-safe.
final class S3Retries {
  private static final Logger log = LoggerFactory.getLogger(S3Retries.class);
  private static final Duration PAUSE_FIRST = Duration.ofSeconds(1);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(10);
  private static final Set<Integer> TRANSIENT_STATUSES = Set.of(408, 429, 500, 502, 503, 504);

  /// S3 also sends these with other statuses.
  private static final Set<String> TRANSIENT_CODES =
      Set.of("RequestTimeout", "InternalError", "SlowDown", "ConditionalRequestConflict");

  private final OutageWait wait;
  private final Env env;
  private final String location;
  private volatile boolean hasAnswered;

  /// After one call has waited in vain, no other waits until a request has succeeded.
  private volatile boolean hasGivenUp;

  S3Retries(OutageWait wait, Env env, String location) {
    this.wait = wait;
    this.env = env;
    this.location = location;
  }

  /// Returns the response, or throws the SDK's last exception. `request` must be idempotent.
  <T> T call(Supplier<T> request) {
    var deadline = Deadline.in(wait.limit(), env.clock());
    var backoff = new Backoff(PAUSE_FIRST, PAUSE_MAX, env.random());
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        T response = request.get();
        hasAnswered = true;
        hasGivenUp = false;
        return response;
      } catch (SdkException | UncheckedIOException e) {
        if (e instanceof AwsServiceException) {
          hasAnswered = true;
        }
        if (!isTransient(e) || !(hasAnswered || wait.endpointIsKnown())) {
          throw e;
        }
        if (hasGivenUp || deadline.expired()) {
          hasGivenUp = true;
          throw e;
        }
        if (isFirst) {
          log.atWarn()
              .addKeyValue("storage", location)
              .addKeyValue("limit", DurationText.of(wait.limit()))
              .addKeyValue("reason", e.getMessage())
              .log("S3 is unavailable; waiting for it");
        }
        wait.pause().accept(backoff.next());
      }
    }
  }

  /// Whether `failure` is a transient one of a server that has answered.
  boolean isOutage(Exception failure) {
    return hasAnswered && isTransient(failure);
  }

  private static boolean isTransient(Exception failure) {
    if (failure instanceof AwsServiceException refused) {
      var details = refused.awsErrorDetails();
      return TRANSIENT_STATUSES.contains(refused.statusCode())
          || (details != null && TRANSIENT_CODES.contains(String.valueOf(details.errorCode())));
    }
    // A bare IOException comes from the local file that is being uploaded.
    var causes = Throwables.getCausalChain(failure);
    return failure instanceof ApiCallTimeoutException
        || (causes.stream().skip(1).anyMatch(IOException.class::isInstance)
            && causes.stream().noneMatch(CertificateException.class::isInstance));
  }
}
