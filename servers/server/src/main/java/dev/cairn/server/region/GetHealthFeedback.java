package dev.cairn.server.region;

import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetHealthFeedbackRequest;
import kvproto.kvrpcpb.GetHealthFeedbackResponse;

/// Handles GetHealthFeedback. Clients poll a store that they found slow, and return to it once its
/// slow score recovers.
final class GetHealthFeedback
    implements RequestHandler<GetHealthFeedbackRequest, GetHealthFeedbackResponse> {
  private final HealthFeedbackSource feedback;

  GetHealthFeedback(HealthFeedbackSource feedback) {
    this.feedback = feedback;
  }

  @Override
  public String name() {
    return "get_health_feedback";
  }

  @Override
  public Context context(GetHealthFeedbackRequest request) {
    return request.getContext();
  }

  @Override
  public void handle(
      GetHealthFeedbackRequest request, ResponseCallback<GetHealthFeedbackResponse> callback) {
    callback.send(
        GetHealthFeedbackResponse.newBuilder().setHealthFeedback(feedback.next()).build());
  }
}
