package dev.cairn.pd.metadata.recovery;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.Region;
import dev.cairn.net.recovery.StoreSurvey;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.cluster.StoreMeta;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A store's survey with its records decoded.
///
/// @param registration null unless the store is running
record DecodedSurvey(
    StoreSurvey survey,
    @Nullable StoreMeta registration,
    List<Region> regions,
    List<Region> formerRegions) {
  /// Throws [IllegalArgumentException] if a record is malformed.
  static DecodedSurvey of(StoreSurvey survey) {
    try {
      var registration =
          survey.registration().isEmpty()
              ? null
              : MetapbCodec.fromProto(
                  kvproto.metapb.Store.parseFrom(
                      Base64.getDecoder().decode(survey.registration())));
      return new DecodedSurvey(
          survey, registration, decode(survey.regions()), decode(survey.formerRegions()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("malformed survey of store " + survey.store(), e);
    }
  }

  private static List<Region> decode(List<String> encoded) throws InvalidProtocolBufferException {
    var regions = new ArrayList<Region>();
    for (var text : encoded) {
      var proto = kvproto.metapb.Region.parseFrom(Base64.getDecoder().decode(text));
      regions.add(MetapbCodec.fromProto(proto));
    }
    return regions;
  }

  /// One line for the operator.
  String describe() {
    return "store %d (%s): cluster %d, %d Regions, highest id %d, highest timestamp %s, GC safe point %s, format level %d"
        .formatted(
            survey.store(),
            survey.source(),
            survey.cluster(),
            regions.size(),
            survey.highestId(),
            describe(survey.highestTimestamp()),
            describe(survey.safePoint()),
            survey.formatLevel());
  }

  static String describe(long timestamp) {
    return timestamp == 0 ? "none" : timestamp + " (" + Timestamps.toInstant(timestamp) + ")";
  }
}
