package dev.cairn.base.config;

/// The `[log.file]` section of a store and of PD.
///
/// @param filename Log file. Empty means standard error. Rotated files get the suffixes `.1` (the
///   newest), `.2` and so on.
/// @param maxSize Size in MiB at which the file is rotated. 0 means the default.
/// @param maxDays Age in days above which a rotation deletes older files. 0 means no limit.
/// @param maxBackups Number of rotated files that are kept. 0 keeps all.
public record LogFileConfig(
    @Default("") String filename,
    @Default("" + LogFileConfig.DEFAULT_MAX_SIZE) int maxSize,
    @Default("0") int maxDays,
    @Default("5") int maxBackups) {
  static final int DEFAULT_MAX_SIZE = 128;

  /// Logs to standard error.
  public static final LogFileConfig DEFAULT = ConfigRecords.defaults(LogFileConfig.class);

  /// Rejects negative limits and a name that is not a path.
  public LogFileConfig {
    if (maxSize < 0 || maxDays < 0 || maxBackups < 0) {
      throw new IllegalArgumentException("max-size, max-days and max-backups must not be negative");
    }
    maxSize = maxSize == 0 ? DEFAULT_MAX_SIZE : maxSize;
    try {
      filename = PathText.parse(filename).toString();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("filename expects " + e.getMessage(), e);
    }
  }
}
