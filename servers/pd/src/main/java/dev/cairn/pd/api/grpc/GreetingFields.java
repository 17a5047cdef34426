package dev.cairn.pd.api.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.cairn.pd.metadata.member.Greeting;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Carries a [Greeting] in the request and response of `GetMembers`, as fields that kvproto does
/// not declare. TiKV clients and the first release skip them.
///
/// ```
/// 50110 cluster, 50111 group, 50112 former group*, 50113 member, 50114 incarnation, 50115 active
/// 50116 address*            also on the client port, without the others
/// 50117 duplicate address   only in a response
/// ```
final class GreetingFields {
  private static final int CLUSTER = 50_110;
  private static final int GROUP = 50_111;
  private static final int FORMER_GROUPS = 50_112;
  private static final int MEMBER = 50_113;
  private static final int INCARNATION = 50_114;
  private static final int ACTIVE = 50_115;
  private static final int ADDRESSES = 50_116;
  private static final int DUPLICATE_ADDRESS = 50_117;

  private GreetingFields() {}

  static UnknownFieldSet of(Greeting greeting) {
    var fields = ofAddresses(greeting.addresses()).toBuilder();
    add(fields, CLUSTER, greeting.cluster());
    add(fields, GROUP, greeting.group());
    greeting.formerGroups().forEach(group -> add(fields, FORMER_GROUPS, group));
    add(fields, MEMBER, greeting.member());
    add(fields, INCARNATION, greeting.incarnation());
    add(fields, ACTIVE, greeting.active() ? 1 : 0);
    return fields.build();
  }

  static UnknownFieldSet ofAddresses(List<String> addresses) {
    return ofTexts(ADDRESSES, addresses);
  }

  static UnknownFieldSet ofDuplicateAddress(String address) {
    return ofTexts(DUPLICATE_ADDRESS, List.of(address));
  }

  /// The greeting in `message`, or null.
  static @Nullable Greeting greeting(Message message) {
    if (number(message, GROUP) == 0) {
      return null;
    }
    return new Greeting(
        number(message, CLUSTER),
        number(message, GROUP),
        message.getUnknownFields().getField(FORMER_GROUPS).getVarintList(),
        number(message, MEMBER),
        number(message, INCARNATION),
        addresses(message),
        number(message, ACTIVE) != 0);
  }

  static List<String> addresses(Message message) {
    return texts(message, ADDRESSES);
  }

  static String duplicateAddress(Message message) {
    return texts(message, DUPLICATE_ADDRESS).stream().findFirst().orElse("");
  }

  private static void add(UnknownFieldSet.Builder fields, int field, long value) {
    fields.mergeField(field, UnknownFieldSet.Field.newBuilder().addVarint(value).build());
  }

  private static UnknownFieldSet ofTexts(int field, List<String> texts) {
    var fields = UnknownFieldSet.newBuilder();
    texts.forEach(text -> fields.mergeLengthDelimitedField(field, ByteString.copyFromUtf8(text)));
    return fields.build();
  }

  private static long number(Message message, int field) {
    var values = message.getUnknownFields().getField(field).getVarintList();
    return values.isEmpty() ? 0 : values.getLast();
  }

  private static List<String> texts(Message message, int field) {
    return message.getUnknownFields().getField(field).getLengthDelimitedList().stream()
        .map(ByteString::toStringUtf8)
        .toList();
  }
}
