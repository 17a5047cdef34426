package dev.cairn.backup.log;

import dev.cairn.engine.replicated.Region;

/// Every version in `region` with a commit ts up to `ts` is in external storage.
public record RegionCheckpoint(Region region, long ts) {}
