package dev.cairn.pd.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.linecorp.armeria.client.Endpoint;
import com.linecorp.armeria.client.UnprocessedRequestException;
import com.linecorp.armeria.client.endpoint.EndpointGroup;
import com.linecorp.armeria.client.endpoint.EndpointSelectionStrategy;
import com.linecorp.armeria.client.retry.Backoff;
import com.linecorp.armeria.client.retry.RetryRule;
import com.linecorp.armeria.client.retry.RetryingClient;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.pd.replica.Enrolment;
import dev.cairn.pd.tls.PdTls;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// The blocking client with which a new member joins a cluster. It may contact any member, which
/// forwards the request to the leader. Retrying is safe.
///
/// @param pds client URLs of running members
/// @param tls owned by the caller
public record JoinCall(List<URI> pds, PdTls tls) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Duration PATIENCE_PER_ATTEMPT = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration GLANCE = Duration.ofSeconds(2);

  /// The leader's response.
  ///
  /// @param enrolment the new member's id and the current membership
  /// @param required the format level to mark the data directory with before anything is replicated
  public record Accepted(Enrolment enrolment, FormatLevel required) {}

  /// Joins the cluster. Throws [CairnException]: CONFIG_INVALID if the leader rejects the request,
  /// PD_UNREACHABLE if no leader responds within 30 seconds.
  public Accepted join(String name, String peerUrl) {
    var pause = Backoff.fixed(PAUSE.toMillis());
    var again = RetryRule.of(RetryRule.onException(pause), RetryRule.onServerErrorStatus(pause));
    var attempts = (int) PATIENCE.dividedBy(PAUSE);
    var client =
        tls.client(group())
            .responseTimeout(PATIENCE)
            .decorator(
                RetryingClient.builder(again)
                    .maxTotalAttempts(attempts)
                    .responseTimeoutMillisForEachAttempt(PATIENCE_PER_ATTEMPT.toMillis())
                    .newDecorator())
            .build();
    var question =
        HttpRequest.of(
            HttpMethod.POST,
            HttpApi.API + "/members",
            MediaType.JSON_UTF_8,
            EnrolmentShape.question(name, peerUrl).toString());
    AggregatedHttpResponse answer;
    try {
      answer = client.execute(question).aggregate().join();
    } catch (CompletionException e) {
      throw unreachable(String.valueOf(reason(e)), e);
    }
    if (answer.status().equals(HttpStatus.OK)) {
      var body = read(answer);
      return new Accepted(EnrolmentShape.read(body), EnrolmentShape.formatLevel(body));
    }
    if (answer.status().isServerError()) {
      throw unreachable(answer.contentUtf8(), null);
    }
    throw new CairnException(
        ErrorCode.CONFIG_INVALID, "PD '%s' cannot join: %s".formatted(name, read(answer).asText()));
  }

  private EndpointGroup group() {
    var endpoints = pds.stream().map(pd -> Endpoint.of(pd.getHost(), pd.getPort())).toList();
    return EndpointGroup.of(EndpointSelectionStrategy.roundRobin(), endpoints);
  }

  private static Throwable reason(CompletionException e) {
    var cause = e.getCause() == null ? e : e.getCause();
    return cause instanceof UnprocessedRequestException && cause.getCause() != null
        ? cause.getCause()
        : cause;
  }

  private CairnException unreachable(String why, @Nullable Throwable e) {
    return new CairnException(
        ErrorCode.PD_UNREACHABLE, "cannot reach a PD leader through --join " + pds + ": " + why, e);
  }

  private static JsonNode read(AggregatedHttpResponse answer) {
    try {
      return JSON.readTree(answer.contentUtf8());
    } catch (JsonProcessingException e) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "--join does not point to a PD: the response (%s) is not JSON".formatted(answer.status()),
          e);
    }
  }

  /// The cluster id of those members, or 0 if none responds promptly.
  public long clusterId() {
    for (var pd : pds) {
      try {
        var answer =
            tls.client(pd)
                .responseTimeout(GLANCE)
                .build()
                .get(HttpApi.API + "/members")
                .aggregate()
                .join();
        if (answer.status().equals(HttpStatus.OK)) {
          return read(answer).path("header").path("cluster_id").asLong();
        }
      } catch (CompletionException _) {
        // A restarting member need not wait for an unreachable one.
      }
    }
    return 0;
  }
}
