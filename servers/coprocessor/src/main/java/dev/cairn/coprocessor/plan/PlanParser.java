package dev.cairn.coprocessor.plan;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.time.TimeZones;
import java.io.IOException;
import kvproto.tipb.DAGRequest;

/// Decodes a plan and checks the fields that concern it as a whole.
public final class PlanParser {
  /// How deeply messages may be nested, as in TiKV. TiDB nests one per operator of a chain such as
  /// `a = 1 OR a = 2 OR ...`. Parsing, compiling and evaluating all recurse this deeply, and must
  /// fit a thread stack of 1 MiB.
  public static final int NESTING_MAX = 1000;

  public static final int EXECUTORS_MAX = 64;

  private static final int DIV_PRECISION_INCREMENT_MAX = 30;
  private static final long PACKET_BYTES_MAX = 1L << 30;

  /// The memory that a parsed and compiled plan takes, per byte of its encoding.
  private static final int EXPANSION = 16;

  /// `DAGRequest.user`, which only TiDB's own system tables read.
  private static final int USER_FIELD = 16;

  private PlanParser() {}

  public static DAGRequest parse(ByteString encoded, MemoryBudget memory) {
    memory.reserve((long) EXPANSION * encoded.size());
    var request = decode(encoded);
    UnknownFields.refuse(request, USER_FIELD);
    if (request.hasRootExecutor()) {
      throw RequestException.unsupported("a plan in tree form (root_executor)");
    }
    if (request.getIsRpnExpr()) {
      throw RequestException.unsupported("a plan in postfix form (is_rpn_expr)");
    }
    if (request.getExecutorsCount() == 0) {
      throw RequestException.malformed("the plan has no executors");
    }
    if (request.getExecutorsCount() > EXECUTORS_MAX) {
      throw RequestException.limitExceeded(
          "the plan has %d executors; the limit is %d"
              .formatted(request.getExecutorsCount(), EXECUTORS_MAX));
    }
    return request;
  }

  /// The session's variables, with TiDB's defaults for those that the request leaves out.
  public static EvalContext.Settings settings(DAGRequest request) {
    var defaults = EvalContext.Settings.DEFAULT;
    int increment =
        request.hasDivPrecisionIncrement()
            ? request.getDivPrecisionIncrement()
            : defaults.divPrecisionIncrement();
    if (increment < 0 || increment > DIV_PRECISION_INCREMENT_MAX) {
      throw RequestException.malformed(
          "div_precision_increment is above " + DIV_PRECISION_INCREMENT_MAX);
    }
    long packet = request.getMaxAllowedPacket();
    return new EvalContext.Settings(
        TimeZones.of(request.getTimeZoneName(), request.getTimeZoneOffset()),
        request.getSqlMode(),
        increment,
        packet == 0 ? defaults.maxAllowedPacket() : unsignedUpTo(packet, PACKET_BYTES_MAX));
  }

  /// Reads `value` as unsigned, and lowers it to `max`.
  public static long unsignedUpTo(long value, long max) {
    return value < 0 ? max : Math.min(value, max);
  }

  static RequestException tooDeep() {
    return RequestException.limitExceeded(
        "the plan is nested more than %d levels deep; simplify the expression"
            .formatted(NESTING_MAX));
  }

  private static DAGRequest decode(ByteString encoded) {
    var input = encoded.newCodedInput();
    input.setRecursionLimit(NESTING_MAX);
    try {
      return DAGRequest.parseFrom(input);
    } catch (IOException e) {
      // Protobuf has no exception type for this case.
      if (String.valueOf(e.getMessage()).contains("levels of nesting")) {
        throw tooDeep();
      }
      throw RequestException.malformed("the plan is not a DAGRequest: " + e.getMessage(), e);
    }
  }
}
