package dev.cairn.net.pdapi;

import dev.cairn.net.pdapi.PdJson.MayBeAbsent;
import dev.cairn.net.pdapi.PdJson.OmitEmpty;

/// An element of `GET /operators?object`.
public record OperatorResponse(
    String desc,
    String brief,
    long regionId,
    int kind,
    @MayBeAbsent String kindName,
    String timeout,
    int status,
    @MayBeAbsent String statusName,
    RegionResponse.Epoch regionEpoch,
    @OmitEmpty String reason) {}
