package dev.cairn.net.pdapi;

import dev.cairn.net.pdapi.PdJson.OmitEmpty;
import dev.cairn.net.pdapi.PdJson.OmitNull;
import org.jspecify.annotations.Nullable;

/// An element of `GET /quotas`.
public record QuotaResponse(
    @OmitNull @Nullable String name,
    @OmitNull @Nullable String keyspace,
    @OmitEmpty String function,
    long ruPerSec,
    double usedRuPerSec,
    boolean throttled) {}
