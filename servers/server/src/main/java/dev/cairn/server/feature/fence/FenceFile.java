package dev.cairn.server.feature.fence;

import dev.cairn.base.env.LineFile;
import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import kvproto.cairnpb.FenceSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A store's copy of the fences, for a start while PD has lost them or is too old to serve them.
/// The file exists from the first fence on.
///
/// ```
/// fences=<cairnpb.FenceSet in Base64>
/// ```
///
/// PD and the other stores have copies too, so a failure here does not stop the store.
record FenceFile(LineFile file) {
  private static final Logger log = LoggerFactory.getLogger(FenceFile.class);
  private static final String FENCES = "fences";

  FenceSet read() {
    try {
      return FenceSet.parseFrom(Base64.getDecoder().decode(file.read().getOrDefault(FENCES, "")));
    } catch (IOException | IllegalArgumentException e) {
      log.atWarn()
          .addKeyValue("file", file.path())
          .addKeyValue("reason", e)
          .log("cannot read the saved write fences; the store uses PD's");
      return FenceSet.getDefaultInstance();
    }
  }

  void write(FenceSet fences) {
    try {
      file.write(Map.of(FENCES, Base64.getEncoder().encodeToString(fences.toByteArray())));
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("file", file.path())
          .addKeyValue("reason", e)
          .log(
              "cannot save the write fences; the store enforces them, and asks PD at its next start");
    }
  }
}
