package dev.cairn.coprocessor.analyze;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.task.Task;
import dev.cairn.coprocessor.task.TaskInput;
import kvproto.tipb.AnalyzeReq;

/// Chooses the task for a request for statistics.
public final class AnalyzeTask {
  private AnalyzeTask() {}

  public static Task open(TaskInput input) {
    AnalyzeReq request;
    try {
      request = AnalyzeReq.parseFrom(input.plan());
    } catch (InvalidProtocolBufferException e) {
      throw RequestException.malformed("not an AnalyzeReq", e);
    }
    if (request.getUnknownFields().hasField(AnalyzeReq.TP_FIELD_NUMBER)) {
      throw RequestException.unsupported("an unknown type of ANALYZE");
    }
    return switch (request.getTp()) {
      case TypeIndex -> new IndexStatisticsTask(request.getIdxReq(), false, input);
      case TypeCommonHandle -> new IndexStatisticsTask(request.getIdxReq(), true, input);
      case TypeFullSampling -> new RowSamplingTask(request.getColReq(), input);
      case TypeColumn, TypeMixed, TypeSampleIndex ->
          throw RequestException.unsupported(
              "ANALYZE of " + request.getTp() + " (tidb_analyze_version = 1)");
    };
  }
}
