package dev.cairn.base.format;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.nio.file.Path;
import java.util.Map;

/// The lines of a data directory's `CAIRN` file that state its format level.
///
/// ```
/// level 1           version=<firstVersion>
/// level 2 and up    version=<firstVersion + 1>  format-level=<level>
/// ```
///
/// `version` changes once, because it is the only line that the first release checks.
///
/// @param directory the data directory, for error messages
/// @param firstVersion the `version` that the first release writes for this kind of directory
public record MarkerFormat(Path directory, int firstVersion) {
  private static final String VERSION = "version";
  private static final String LEVEL = "format-level";

  /// The level that `lines` state. Throws [CairnException] (DATA_VERSION_UNKNOWN) if they state
  /// none, or one that this binary does not support.
  public FormatLevel parse(Map<String, String> lines) {
    var version = lines.getOrDefault(VERSION, "");
    if (version.equals(Integer.toString(firstVersion)) && !lines.containsKey(LEVEL)) {
      return FormatLevel.LEVEL_1;
    }
    var number = lines.getOrDefault(LEVEL, "");
    if (!version.equals(Integer.toString(firstVersion + 1)) || !number.matches("[1-9][0-9]{0,8}")) {
      throw new CairnException(
          ErrorCode.DATA_VERSION_UNKNOWN,
          "data directory %s has an unknown version or format-level: its file CAIRN says %s"
              .formatted(directory, lines));
    }
    var level = new FormatLevel(Integer.parseInt(number));
    if (!FormatLevel.SUPPORTED.includes(level)) {
      throw new UnknownFormatException("data directory " + directory + " at format level " + level);
    }
    return level;
  }

  /// The lines that state `level`. Throws [CairnException] (DATA_VERSION_UNKNOWN) if this binary
  /// does not support it.
  public Map<String, String> lines(FormatLevel level) {
    if (!FormatLevel.SUPPORTED.includes(level)) {
      throw new CairnException(
          ErrorCode.DATA_VERSION_UNKNOWN,
          "the cluster requires format level %s; this binary supports format levels up to %s"
              .formatted(level, FormatLevel.SUPPORTED));
    }
    return level.equals(FormatLevel.LEVEL_1)
        ? Map.of(VERSION, Integer.toString(firstVersion))
        : Map.of(VERSION, Integer.toString(firstVersion + 1), LEVEL, level.toString());
  }
}
