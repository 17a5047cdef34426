package dev.cairn.server.region;

import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ResponseCallback;
import kvproto.kvrpcpb.GetHealthFeedbackRequest;
import kvproto.kvrpcpb.GetHealthFeedbackResponse;

/// Handles GetHealthFeedback. Clients poll a store that they found slow, and return to it once its
/// slow score recovers.
final class GetHealthFeedback
    extends NamedHandler<GetHealthFeedbackRequest, GetHealthFeedbackResponse> {
  private final HealthFeedbackSource feedback;

  GetHealthFeedback(HealthFeedbackSource feedback) {
    super("get_health_feedback", GetHealthFeedbackRequest::getContext);
    this.feedback = feedback;
  }

  @Override
  public void handle(
      GetHealthFeedbackRequest request, ResponseCallback<GetHealthFeedbackResponse> callback) {
    callback.send(
        GetHealthFeedbackResponse.newBuilder().setHealthFeedback(feedback.next()).build());
  }
}
