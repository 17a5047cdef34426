package dev.cairn.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import dev.cairn.engine.replicated.RawFormat;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kvproto.kvrpcpb.RawChecksumResponse;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Calls every raw method with seeded random requests whose fields are empty, huge, negative,
/// unknown or contradictory. Each must get a response, or INVALID_ARGUMENT for another cluster, and
/// never cause an exception in the store.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class HostileInputTest {
  private static final int REQUESTS_PER_METHOD = 150;
  private static final Set<Status.Code> ALLOWED = Set.of(Status.Code.INVALID_ARGUMENT);

  private final GrpcTestServer store = GrpcTestServer.withExtensions(RawFormat.V1);

  @BeforeAll
  void serve() {
    store.front.setServing(true);
  }

  @AfterAll
  void close() {
    store.close();
  }

  static Stream<MethodDescriptor<?, ?>> rawMethods() {
    return TikvGrpc.getServiceDescriptor().getMethods().stream()
        .filter(method -> String.valueOf(method.getBareMethodName()).startsWith("Raw"));
  }

  @ParameterizedTest
  @MethodSource("rawMethods")
  void noRequestThrowsInsideTheStore(MethodDescriptor<?, ?> method) {
    IntStream.range(0, REQUESTS_PER_METHOD).forEach(seed -> call(method, seed));
    assertThat(store.unexpected).isEmpty();
    var alive = store.client().rawGet(RawGetRequest.getDefaultInstance());
    assertThat(alive.hasRegionError()).isTrue();
  }

  private <Q, R> void call(MethodDescriptor<Q, R> method, int seed) {
    var marshaller = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
    var prototype = (Message) Objects.requireNonNull(marshaller.getMessagePrototype());
    var random = new Random(seed);
    Message request = fill(prototype.newBuilderForType(), random, 0);
    try {
      @SuppressWarnings("unchecked")
      Q typed = (Q) prototype.getParserForType().parseFrom(request.toByteString());
      var response =
          (Message)
              ClientCalls.blockingUnaryCall(store.channel, method, CallOptions.DEFAULT, typed);
      assertNotBoth(response, seed);
    } catch (StatusRuntimeException refused) {
      assertThat(refused.getStatus().getCode()).as("seed " + seed).isIn(ALLOWED);
    } catch (com.google.protobuf.InvalidProtocolBufferException impossible) {
      throw new AssertionError(impossible);
    }
  }

  private static void assertNotBoth(Message response, int seed) {
    var type = response.getDescriptorForType();
    var text = type.findFieldByName("error");
    if (response instanceof RawChecksumResponse checksum && !checksum.getError().isEmpty()) {
      // client-go reads only the Region error of this response.
      assertThat(checksum.getRegionError().getMessage()).isEqualTo(checksum.getError());
    } else if (text != null && response.hasField(type.findFieldByName("region_error"))) {
      assertThat(response.getField(text))
          .as("error beside region_error, seed " + seed)
          .isEqualTo("");
    }
  }

  private static Message fill(Message.Builder message, Random random, int depth) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (random.nextInt(3) == 0 || depth > 3) {
        continue;
      }
      if (field.isRepeated()) {
        for (int i = random.nextInt(4); i > 0; i--) {
          message.addRepeatedField(field, value(message, field, random, depth));
        }
      } else {
        message.setField(field, value(message, field, random, depth));
      }
    }
    return message.build();
  }

  private static Object value(
      Message.Builder message, FieldDescriptor field, Random random, int depth) {
    return switch (field.getJavaType()) {
      case INT -> pick(random, 0, 1, 7, -1, Integer.MIN_VALUE, Integer.MAX_VALUE);
      case LONG -> pick(random, 0L, 1L, 2L, 3L, 4L, -1L, Long.MIN_VALUE, Long.MAX_VALUE);
      case FLOAT -> Float.NaN;
      case DOUBLE -> Double.NaN;
      case BOOLEAN -> random.nextBoolean();
      case STRING ->
          pick(random, "", "default", "lock", "raft", "nope", "\u0000", "x".repeat(1000));
      case BYTE_STRING ->
          pick(
              random,
              ByteString.EMPTY,
              ByteString.copyFromUtf8("b"),
              ByteString.copyFromUtf8("k"),
              ByteString.copyFromUtf8("y"),
              ByteString.copyFromUtf8("zz"),
              ByteString.copyFrom(new byte[] {-1, 0, -1}),
              ByteString.copyFrom(new byte[9000]));
      case ENUM -> anyOf(field.getEnumType().getValues(), random);
      case MESSAGE ->
          message instanceof DynamicMessage.Builder
              ? DynamicMessage.getDefaultInstance(field.getMessageType())
              : fill(message.newBuilderForField(field), random, depth + 1);
    };
  }

  private static EnumValueDescriptor anyOf(List<EnumValueDescriptor> values, Random random) {
    return values.get(random.nextInt(values.size()));
  }

  @SafeVarargs
  private static <T> T pick(Random random, T... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
