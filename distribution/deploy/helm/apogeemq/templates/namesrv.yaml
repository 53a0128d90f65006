{{ include "apogeemq.group" (dict
  "root" .
  "name" "namesrv"
  "values" .Values.namesrv
  "settings" (dict
    "enableControllerInNamesrv" "true"
    "controllerDLegerPeers" (include "apogeemq.peers" .))
  "program" "mqnamesrv"
  "podSetting" "controllerDLegerSelfId=n$(POD_INDEX)"
  "ports" (dict "namesrv" 9876 "controller" 9878 "http" 5558)) }}
