backups:
  s3: {url: "s3://backups/sessions", endpoint: "https://s3.example.com", region: us-east-1, secret: s3}
serviceAccount:
  annotations: {eks.amazonaws.com/role-arn: "arn:aws:iam::111122223333:role/backups"}
