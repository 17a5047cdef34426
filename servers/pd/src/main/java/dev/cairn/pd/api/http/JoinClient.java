package dev.cairn.pd.api.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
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
import dev.cairn.base.format.RollingUpgrade;
import dev.cairn.net.json.Json;
import dev.cairn.net.pdapi.ReplicationResponse;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.pd.metadata.raft.JoinState;
import dev.cairn.rpc.tls.TlsAlerts;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The blocking client with which a new member joins a cluster. It may contact any member, which
/// forwards the request to the leader. Retrying is safe.
///
/// @param memberUrls client URLs of running members
/// @param tls owned by the caller
public record JoinClient(List<URI> memberUrls, PdTls tls) {
  private static final Logger log = LoggerFactory.getLogger(JoinClient.class);
  private static final int ATTEMPTS_PER_WARNING = 12;
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final Duration GET_TIMEOUT = Duration.ofSeconds(2);

  /// The leader's response.
  ///
  /// @param joinState the new member's id and the current membership
  /// @param required the format level to mark the data directory with before anything is replicated
  public record Accepted(JoinState joinState, FormatLevel required) {}

  /// Joins the cluster, waiting for its leader until the thread is interrupted. Throws
  /// [CairnException]: CONFIG_INVALID if the cluster rejects the request or the certificate.
  public Accepted join(String name, String peerUrl) {
    while (true) {
      try {
        checkLeaderRelease();
        return tryToJoin(name, peerUrl);
      } catch (CairnException e) {
        if (e.code() != ErrorCode.PD_UNREACHABLE || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        log.atWarn()
            .addKeyValue("reason", e.getMessage())
            .log(
                "waiting for the PD cluster; check that it is running, that --join names its client"
                    + " URLs, and that both sides or neither use TLS");
      }
    }
  }

  private Accepted tryToJoin(String name, String peerUrl) {
    var backoff = Backoff.fixed(RETRY_DELAY.toMillis());
    var retryRule =
        RetryRule.of(RetryRule.onException(backoff), RetryRule.onServerErrorStatus(backoff));
    var client =
        tls.client(endpointGroup())
            // A total timeout would hide why the last attempt failed.
            .responseTimeoutMillis(0)
            .decorator(
                RetryingClient.builder(retryRule)
                    .maxTotalAttempts(ATTEMPTS_PER_WARNING)
                    .responseTimeoutMillisForEachAttempt(ATTEMPT_TIMEOUT.toMillis())
                    .newDecorator())
            .build();
    var request =
        HttpRequest.of(
            HttpMethod.POST,
            HttpApi.API + "/members",
            MediaType.JSON_UTF_8,
            JoinJson.request(name, peerUrl).toString());
    AggregatedHttpResponse response;
    try {
      response = client.execute(request).aggregate().join();
    } catch (CompletionException e) {
      if (TlsAlerts.isRefusal(e)) {
        throw rejected(
            name,
            "the cluster responded with " + rootCause(e).getMessage() + "; " + TlsAlerts.ADVICE);
      }
      throw unreachable(String.valueOf(rootCause(e)), e);
    }
    if (response.status().equals(HttpStatus.OK)) {
      var body = parseBody(response);
      return new Accepted(JoinJson.read(body), JoinJson.formatLevel(body));
    }
    if (response.status().isServerError()) {
      throw unreachable(response.contentUtf8(), null);
    }
    boolean isDenied = response.status().equals(HttpStatus.FORBIDDEN);
    throw rejected(name, isDenied ? response.contentUtf8().strip() : parseBody(response).asText());
  }

  private static CairnException rejected(String name, String reason) {
    return new CairnException(
        ErrorCode.CONFIG_INVALID, "PD '%s' cannot join: %s".formatted(name, reason));
  }

  private EndpointGroup endpointGroup() {
    var endpoints = memberUrls.stream().map(pd -> Endpoint.of(pd.getHost(), pd.getPort())).toList();
    return EndpointGroup.of(EndpointSelectionStrategy.roundRobin(), endpoints);
  }

  private static Throwable rootCause(CompletionException e) {
    var cause = e.getCause() == null ? e : e.getCause();
    return cause instanceof UnprocessedRequestException && cause.getCause() != null
        ? cause.getCause()
        : cause;
  }

  private CairnException unreachable(String detail, @Nullable Throwable e) {
    return new CairnException(
        ErrorCode.PD_UNREACHABLE,
        "cannot reach a PD leader through --join " + memberUrls + ": " + detail,
        e);
  }

  private static JsonNode parseBody(AggregatedHttpResponse response) {
    try {
      return Json.MAPPER.readTree(response.contentUtf8());
    } catch (JsonProcessingException e) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "--join does not point to a PD: the response (%s) is not JSON"
              .formatted(response.status()),
          e);
    }
  }

  /// The cluster id of those members, or 0 if none responds promptly.
  public long clusterId() {
    return get("/members").path("header").path("cluster_id").asLong();
  }

  /// Throws [CairnException] if those members have a leader that [RollingUpgrade] refuses. PD
  /// reports no version, but has the setting `leader-zone` from the oldest accepted release on.
  public void checkLeaderRelease() {
    var settings = get(ReplicationResponse.ROUTE);
    if (settings.has("max-replicas") && !settings.has("leader-zone")) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, RollingUpgrade.refusal("the PD leader"));
    }
  }

  /// The first successful response; a missing node if no member gives one promptly.
  private JsonNode get(String route) {
    for (var pd : memberUrls) {
      try {
        var response =
            tls.client(pd)
                .responseTimeout(GET_TIMEOUT)
                .build()
                .get(HttpApi.API + route)
                .aggregate()
                .join();
        if (response.status().equals(HttpStatus.OK)) {
          return parseBody(response);
        }
      } catch (CompletionException _) {
        // A restarting member need not wait for an unreachable one.
      }
    }
    return MissingNode.getInstance();
  }
}
