package dev.cairn.pd.api.grpc;

import dev.cairn.pd.metadata.member.Greeting;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import org.jspecify.annotations.Nullable;

/// Converts a [Greeting] to and from the request and the response of `GetMembers`. TiKV clients
/// send none.
final class GreetingFields {
  private GreetingFields() {}

  static GetMembersRequest.Builder toRequest(Greeting greeting) {
    return GetMembersRequest.newBuilder()
        .setCairnCluster(greeting.cluster())
        .setCairnGroup(greeting.group())
        .addAllCairnFormerGroups(greeting.formerGroups())
        .setCairnMember(greeting.member())
        .setCairnIncarnation(greeting.incarnation())
        .addAllCairnAddresses(greeting.addresses())
        .setCairnActive(greeting.active());
  }

  static @Nullable Greeting greeting(GetMembersRequest request) {
    return request.getCairnGroup() == 0
        ? null
        : new Greeting(
            request.getCairnCluster(),
            request.getCairnGroup(),
            request.getCairnFormerGroupsList(),
            request.getCairnMember(),
            request.getCairnIncarnation(),
            request.getCairnAddressesList(),
            request.getCairnActive());
  }

  static GetMembersResponse.Builder toResponse(Greeting greeting) {
    return GetMembersResponse.newBuilder()
        .setCairnCluster(greeting.cluster())
        .setCairnGroup(greeting.group())
        .addAllCairnFormerGroups(greeting.formerGroups())
        .setCairnMember(greeting.member())
        .setCairnIncarnation(greeting.incarnation())
        .addAllCairnAddresses(greeting.addresses())
        .setCairnActive(greeting.active());
  }

  static @Nullable Greeting greeting(GetMembersResponse response) {
    return response.getCairnGroup() == 0
        ? null
        : new Greeting(
            response.getCairnCluster(),
            response.getCairnGroup(),
            response.getCairnFormerGroupsList(),
            response.getCairnMember(),
            response.getCairnIncarnation(),
            response.getCairnAddressesList(),
            response.getCairnActive());
  }
}
