package dev.cairn.backup.full;

import dev.cairn.base.bytes.KeyRange;
import java.util.List;
import kvproto.backup.File;

/// The files of one range in BR's format: none if it is empty, and at most one for each column
/// family.
///
/// @param keys client keys
public record SstRange(KeyRange keys, List<File> files) {}
